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
  <artifactId>e2d.itests.commands</artifactId>
  <name>e2d.itests.commands</name>
  <description>The commands of all bundles, through the real parser, control socket and Gogo</description>

  <dependencies>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.common</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.commands</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.doctor</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.shell</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.brain</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.standby</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.snapshot</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.recoverybundle</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.keyspace</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.report</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.plugins</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.web</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.vitals</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.crypto</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>test</scope></dependency>

    <!-- The framework that the bundles are tested in. -->
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-container-native</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.scr</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.configadmin</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.cm</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.promise</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.function</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <includes><include>**/*OSGiTest.java</include></includes>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <excludes><exclude>**/*OSGiTest.java</exclude></excludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
