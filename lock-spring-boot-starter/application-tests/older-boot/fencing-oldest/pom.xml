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
    <lettuce.version>6.5.5.RELEASE</lettuce.version>
    <jedis.version>5.2.0</jedis.version>
    <logback.version>1.5.18</logback.version>
    <micrometer.version>1.15.0</micrometer.version>
    <reactor.version>3.7.6</reactor.version>
    <mybatis-spring.version>3.0.5</mybatis-spring.version>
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
