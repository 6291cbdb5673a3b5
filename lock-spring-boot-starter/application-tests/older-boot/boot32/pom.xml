<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>lock-spring-tests-older-boot</artifactId>
    <version>${revision}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>lock-spring-tests-boot32</artifactId>
  <name>Holdfast Lock Spring Tests on Boot 3.2</name>
  <description>Some of the core tests on the class path of an application of Spring Boot 3.2.</description>

  <properties>
    <!-- One test for each way in which the starter uses Spring. The profile "all" runs the others too. -->
    <rerun.tests>
      ConnectionFactoryTest, SentinelTest, SslBundleTest, DistributedJobTest, JobRecognitionTest, LockedMethodTest,
      LocksEndpointTest, RestartTest, CancelledTransactionTest, StartupMistakesTest, SwitchTest, UnchangedBeansTest
    </rerun.tests>
    <boot.version>${boot.oldest.version}</boot.version>
    <lettuce.version>${lettuce.oldest.version}</lettuce.version>
    <jedis.version>5.0.2</jedis.version>
    <logback.version>1.4.11</logback.version>
    <micrometer.version>1.12.0</micrometer.version>
    <reactor.version>3.6.0</reactor.version>
    <shedlock.version>${shedlock.oldest.version}</shedlock.version>
  </properties>

  <profiles>
    <profile>
      <id>all</id>
      <properties>
        <rerun.tests>${version-dependent.tests}</rerun.tests>
      </properties>
    </profile>
  </profiles>
</project>
