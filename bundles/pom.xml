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
  <artifactId>e2d.bundles</artifactId>
  <packaging>pom</packaging>
  <name>e2d bundles</name>
  <description>What every OSGi bundle of e2d shares: annotations, bnd, the test stack</description>

  <modules>
    <module>libraries/e2d.common</module>
    <module>libraries/e2d.commands</module>
    <module>libraries/e2d.doctor</module>
    <module>libraries/e2d.transport</module>
    <module>libraries/e2d.db</module>

    <module>e2d.api</module>
    <module>e2d.spi</module>
    <module>e2d.internal</module>
    <module>e2d.ownership</module>
    <module>e2d.brain</module>
    <module>e2d.core</module>
    <module>e2d.standby</module>
    <module>e2d.etcd</module>
    <module>e2d.etcd.client</module>
    <module>e2d.etcd.data</module>
    <module>e2d.etcd.proxy</module>
    <module>e2d.etcd.restore</module>
    <module>e2d.etcd.supervisor</module>
    <module>e2d.gossip</module>
    <module>e2d.crypto</module>
    <module>e2d.snapshot</module>
    <module>e2d.recoverybundle</module>
    <module>e2d.config</module>
    <module>e2d.plugins</module>
    <module>e2d.shell</module>
    <module>e2d.db.service</module>
    <module>e2d.web</module>
    <module>e2d.vitals</module>
    <module>e2d.keyspace</module>
    <module>e2d.report</module>
    <module>e2d.launcher</module>

    <module>providers/e2d.discovery.digitalocean</module>
    <module>providers/e2d.discovery.aws</module>
    <module>providers/e2d.discovery.dns</module>
    <module>providers/e2d.discovery.file</module>
    <module>providers/e2d.discovery.static</module>
    <module>providers/e2d.storage.file</module>
    <module>providers/e2d.storage.s3</module>
    <module>providers/e2d.cloud.azure</module>
    <module>providers/e2d.cloud.google</module>
    <module>providers/e2d.cloud.hetzner</module>
    <module>providers/e2d.cloud.kubernetes</module>
    <module>providers/e2d.cloud.openstack</module>
  </modules>

  <properties>
    <!-- False in the modules that others build against. Only these get sources and Javadoc in a release. -->
    <e2d.internal>true</e2d.internal>
  </properties>

  <dependencies>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>jar</id>
            <goals><goal>jar</goal></goals>
          </execution>
        </executions>
        <configuration>
          <bnd><![CDATA[
-noimportjava: true
-reproducible: true
-noextraheaders: true
-snapshot: SNAPSHOT
# No bundle of its own: whoever uses a package of it carries a private copy.
-conditionalpackage.transport: sh.crit.e2d.transport.*
-conditionalpackage.doctor: sh.crit.e2d.doctor
-conditionalpackage.commands: sh.crit.e2d.commands
# To inflate classes would cost each start time.
-compression: STORE
# Who uses it carries it.
-conditionalpackage.common: sh.crit.e2d.common.*
# A type of a private copy in an exported signature causes a LinkageError in the calling bundle.
-fixupmessages.private: "private references";is:=error
]]></bnd>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- For distribution/release. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <configuration><skipSource>${e2d.internal}</skipSource></configuration>
            <executions>
              <execution><goals><goal>jar-no-fork</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <skip>${e2d.internal}</skip>
              <excludePackageNames>*.internal,*.internal.*</excludePackageNames>
              <doclint>all,-missing</doclint>
              <failOnWarnings>${e2d.failOnWarning}</failOnWarnings>
              <!-- The jars are no Java modules, and no site has their Javadoc. -->
              <legacyMode>true</legacyMode>
              <detectOfflineLinks>false</detectOfflineLinks>
              <bottom>e2d ${project.version}, under the Apache License 2.0</bottom>
              <quiet>true</quiet>
            </configuration>
            <executions>
              <execution><goals><goal>jar</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
