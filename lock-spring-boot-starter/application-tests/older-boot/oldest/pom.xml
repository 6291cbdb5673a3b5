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

  <artifactId>lock-spring-tests-oldest-boot</artifactId>
  <name>Holdfast Lock Spring Tests on the oldest Boot</name>
  <description>Some of the core tests on the class path of an application of the oldest Spring Boot.</description>

  <properties>
    <!-- One test for each way in which the starter uses Spring. The profile "all" runs the others too. -->
    <rerun.tests>
      ConnectionFactoryTest, SentinelTest, SslBundleTest, DistributedJobTest, JobRecognitionTest, LockedMethodTest,
      LocksEndpointTest, RestartTest, CancelledTransactionTest, StartupMistakesTest, SwitchTest, UnchangedBeansTest
    </rerun.tests>
    <boot.version>${boot.oldest.version}</boot.version>
    <lettuce.version>6.8.1.RELEASE</lettuce.version>
    <jedis.version>7.0.0</jedis.version>
    <junit.version>6.0.1</junit.version>
    <logback.version>1.5.21</logback.version>
    <micrometer.version>1.16.0</micrometer.version>
    <netty.version>4.2.7.Final</netty.version>
    <reactor.version>3.8.0</reactor.version>
    <shedlock.version>${shedlock.oldest.version}</shedlock.version>
  </properties>

  <profiles>
    <profile>
      <id>all</id>
      <properties>
        <!-- The core tests that depend on the version of Spring or Lettuce. -->
        <rerun.tests>
          AwaitReplicasTest, ClusterTest, ConnectionFactoryTest, DeploymentChoiceTest, LockClientSourceTest, SentinelTest, SslBundleTest,
          ConditionContextTest, CurrentJobTest, DistributedJobTest, JobRecognitionTest, JobSetupTest, JobTimingTest,
          EarlyEventTest, FatalErrorTest, LockedMethodTest, LocksEndpointTest, RestartTest, ShutdownTest,
          CancelledTransactionTest, SelfCallTest, StartupMistakesTest, SwitchTest, UnchangedBeansTest
        </rerun.tests>
      </properties>
    </profile>
  </profiles>
</project>
