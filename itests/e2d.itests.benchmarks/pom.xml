<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>sh.crit.e2d</groupId>
    <artifactId>e2d.itests</artifactId>
    <version>2.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>e2d.itests.benchmarks</artifactId>
  <name>e2d.itests.benchmarks</name>
  <description>The programs that the scripts in itests/benchmarks run</description>

  <dependencies>
    <!-- The class path of the benchmark of e2db. -->
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.db</artifactId></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.transport</artifactId></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.testkit</artifactId></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
    <!-- The benchmarks of backups run with the jars of the appliance. -->
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.common</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.crypto</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.etcd.restore</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.snapshot</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.storage.file</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.metatype.annotations</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
