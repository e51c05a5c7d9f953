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
  <artifactId>e2d.doctor</artifactId>
  <name>e2d.doctor</name>
  <description>Probes of ports and clocks, and the checks of e2d doctor; embedded in e2d.launcher and e2d.vitals</description>

  <dependencies>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.api</artifactId></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.spi</artifactId></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.internal</artifactId></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.common</artifactId></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
