<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>sh.crit.e2d</groupId>
    <artifactId>e2d.bundles</artifactId>
    <version>2.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>e2d.db.service</artifactId>
  <name>e2d.db.service</name>
  <description>e2db as an OSGi service and as commands; embeds the library and its dependencies</description>

  <dependencies>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.db</artifactId></dependency>
    <!-- Of scope runtime there, so bnd would not see what it is to embed. -->
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf-lite</artifactId></dependency>
    <dependency><groupId>io.perfmark</groupId><artifactId>perfmark-api</artifactId><version>0.27.0</version></dependency>
    <!-- In the appliance its framework has these: for the record of its cluster, and for the commands. -->
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.internal</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.gogo.runtime</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.metatype.annotations</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.db.test</artifactId><scope>test</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-container-native</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.scr</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.configadmin</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.promise</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.function</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <excludes><exclude>**/*OSGiTest.java</exclude></excludes>
        </configuration>
      </plugin>
      <plugin>
        <!-- After the bundle has been packaged. -->
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <includes><include>**/*OSGiTest.java</include></includes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
