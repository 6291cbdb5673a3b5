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

  <artifactId>lock-spring-tests-fencing-oldest-boot</artifactId>
  <name>Holdfast Lock Spring Tests of fenced methods on the oldest Boot</name>
  <description>Fenced methods on the class path of an application of the oldest Spring Boot.</description>

  <properties>
    <rerun.module>lock-spring-tests-fencing</rerun.module>
    <rerun.tests>
      ExistingApplicationTest, FencedMethodTest, FencedTransactionTest, FencingStartTest,
      EntityBeforeLockTest, JdbcMethodsTest, LazyConnectionTest, TestTransactionTest,
      FreshEntitiesTest, PersistenceUnitsTest
    </rerun.tests>
    <rerun.integration-tests>PostgresMistakesIT</rerun.integration-tests>
    <boot.version>${boot.oldest.version}</boot.version>
    <lettuce.version>6.8.1.RELEASE</lettuce.version>
    <jedis.version>7.0.0</jedis.version>
    <junit.version>6.0.1</junit.version>
    <logback.version>1.5.21</logback.version>
    <micrometer.version>1.16.0</micrometer.version>
    <netty.version>4.2.7.Final</netty.version>
    <reactor.version>3.8.0</reactor.version>
  </properties>

  <profiles>
    <profile>
      <id>all</id>
      <properties>
        <rerun.integration-tests>MySqlFencedTransactionIT, MySqlMistakesIT, PostgresMistakesIT, PostgresFreshEntitiesIT</rerun.integration-tests>
      </properties>
    </profile>
  </profiles>
</project>
