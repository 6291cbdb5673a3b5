<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.holdfast</groupId>
    <artifactId>lock-spring-tests</artifactId>
    <version>${revision}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>lock-spring-tests-cloud</artifactId>
  <name>Holdfast Lock Spring Tests with Spring Cloud</name>
  <description>Jobs with Spring Cloud and Spring 7. Separate from the core tests, whose applications would all get Spring Cloud's auto-configuration.</description>

  <properties>
    <!-- The real refresh scope, which creates its beans after all singletons. -->
    <spring-cloud-context.version>5.1.1</spring-cloud-context.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.springframework.cloud</groupId>
      <artifactId>spring-cloud-context</artifactId>
      <version>${spring-cloud-context.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <testResources>
      <testResource>
        <!-- The log levels. -->
        <directory>../core/src/test/resources</directory>
      </testResource>
    </testResources>
  </build>
</project>
