<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>sh.crit.e2d</groupId>
    <artifactId>e2d.bundles</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../bundles/pom.xml</relativePath>
  </parent>
  <artifactId>e2d.db.test</artifactId>
  <name>e2d.db.test</name>
  <description>A real etcd for the tests of programs that use e2db</description>

  <properties>
    <e2d.internal>false</e2d.internal>
  </properties>

  <dependencies>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.db</artifactId></dependency>
    <!-- Whoever writes tests has it, in a version of their own. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <!-- The jar of e2d.db contains it, but "mvnw test" builds no jars. -->
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.transport</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
      <resource>
        <!-- It finds an etcd as the build of e2d does. -->
        <directory>${maven.multiModuleProjectDirectory}/distribution</directory>
        <targetPath>sh/crit/e2d/db/test</targetPath>
        <includes>
          <include>fetch-etcd</include>
          <include>lib/*</include>
        </includes>
      </resource>
    </resources>
  </build>
</project>
