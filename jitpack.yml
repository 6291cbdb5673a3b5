# Untried: no build has run on JitPack. Its defaults, Java 8 and all modules, would fail or take too long.
# JitPack publishes under a different group, and is reported to drop exclusions from Gradle metadata.
# Import Spring Boot's BOM with enforcedPlatform(...) to keep Boot's versions of Lettuce and Netty.
jdk:
  - openjdk25
install:
  - ./mvnw -B install -Dmaven.test.skip -pl bom,lock-api/kotlin,lock-spring-boot-starter -am
