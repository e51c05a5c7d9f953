<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>sh.crit.e2d</groupId>
    <artifactId>e2d</artifactId>
    <version>2.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>e2d.itests</artifactId>
  <packaging>pom</packaging>
  <name>e2d integration tests</name>
  <description>The test kit, and tests of more than one bundle: the rules of the code base, bundles in a framework, the whole appliance</description>

  <modules>
    <module>e2d.contracts</module>
    <module>e2d.db.test</module>
    <module>e2d.testkit</module>
    <module>e2d.testkit.sim</module>
    <module>e2d.itests.analysis</module>
    <module>e2d.itests.architecture</module>
    <module>e2d.itests.commands</module>
    <module>e2d.itests.simulation</module>
    <module>e2d.itests.harness</module>
    <module>e2d.itests.appliance</module>
    <module>e2d.itests.benchmarks</module>
    <module>e2d.itests.build</module>
    <module>e2d.itests.chaos</module>
    <module>e2d.itests.osgi</module>
  </modules>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <!-- Most of these modules have tests only. -->
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin><artifactId>maven-failsafe-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
