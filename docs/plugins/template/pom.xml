<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <!-- Also the bundle's symbolic name. -->
  <artifactId>com.example.plugin</artifactId>
  <version>1.0.0-SNAPSHOT</version>

  <properties>
    <!-- The version of e2d that the plugin is built for. The plugin also runs in later versions. -->
    <e2d.version>2.0.0-SNAPSHOT</e2d.version>
    <!-- Where e2d's artifacts are; how they get there is in the guide. -->
    <e2d.repository>file://${user.home}/.e2d/repository</e2d.repository>

    <!-- The versions of the libraries that e2d shares with plugins, and of e2d's build tools. -->
    <gson.version>2.15.0</gson.version>
    <slf4j.version>2.0.20</slf4j.version>
    <osgi.annotation.version>8.1.0</osgi.annotation.version>
    <osgi.component.version>1.5.1</osgi.component.version>
    <osgi.metatype.version>1.4.1</osgi.metatype.version>
    <junit.version>5.14.5</junit.version>
    <logback.version>1.6.10</logback.version>
    <bnd.version>7.5.0</bnd.version>
    <compiler.version>3.16.0</compiler.version>
    <resources.version>3.5.0</resources.version>
    <surefire.version>3.7.0</surefire.version>

    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
  </properties>

  <repositories>
    <repository><id>e2d</id><url>${e2d.repository}</url></repository>
  </repositories>

  <dependencies>
    <!-- e2d provides these at run time. Give your own libraries no scope; see "Libraries" in the guide. -->
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.api</artifactId><version>${e2d.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.spi</artifactId><version>${e2d.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><version>${osgi.annotation.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><version>${osgi.component.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.metatype.annotations</artifactId><version>${osgi.metatype.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.contracts</artifactId><version>${e2d.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>${junit.version}</version><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><artifactId>maven-resources-plugin</artifactId><version>${resources.version}</version></plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>${compiler.version}</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <compilerArgs><arg>-Xlint:all,-processing</arg></compilerArgs>
        </configuration>
      </plugin>
      <plugin><artifactId>maven-surefire-plugin</artifactId><version>${surefire.version}</version></plugin>
      <plugin>
        <!-- Makes the jar a bundle; bnd.bnd says what is in its manifest. -->
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <version>${bnd.version}</version>
        <extensions>true</extensions>
        <executions>
          <execution><id>jar</id><goals><goal>jar</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
