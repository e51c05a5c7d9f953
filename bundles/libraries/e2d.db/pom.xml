<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>sh.crit.e2d</groupId>
    <artifactId>e2d.bundles</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>e2d.db</artifactId>
  <name>e2d.db</name>
  <description>e2db, the object mapper over etcd: a plain library</description>

  <properties>
    <e2d.internal>false</e2d.internal>
    <e2d.test.forks>2</e2d.test.forks>
    <e2d.test.options>${e2d.test.longOptions}</e2d.test.options>
  </properties>

  <dependencies>
    <!-- The protocol of etcd. Its stubs are used without jetcd's client, and so without Vert.x. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-grpc</artifactId>
      <exclusions>
        <exclusion><groupId>io.vertx</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>javax.annotation</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>com.google.api.grpc</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- Carried in the jar. -->
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.transport</artifactId><optional>true</optional></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
