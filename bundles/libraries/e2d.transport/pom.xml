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
  <artifactId>e2d.transport</artifactId>
  <name>e2d.transport</name>
  <description>PEM files, TLS and connections for clients of etcd; embedded by the bundles that use it, never installed</description>

  <dependencies>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.common</artifactId></dependency>
    <!-- For the package of the connections; bundles that use only PEM files and TLS need none of it. -->
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-grpc</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion><groupId>io.vertx</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>javax.annotation</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
