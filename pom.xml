<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>sh.crit.e2d</groupId>
  <artifactId>e2d</artifactId>
  <version>2.0.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>e2d</name>
  <description>An appliance that runs highly available etcd clusters by itself</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>bundles</module>
    <module>distribution</module>
    <module>itests</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <e2d.failOnWarning>true</e2d.failOnWarning>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- The etcd of the quickstart and of the bundles' tests. Held back to what Debian has, so that they need no Go. -->
    <etcd.version>3.5.30</etcd.version>
    <!-- The etcds of the archive, the packages and the image. New clusters get the "newer" one; see DefaultEtcd. -->
    <etcd.older.version>3.5.37</etcd.older.version>
    <etcd.newer.version>3.6.18</etcd.newer.version>
    <etcd.latest.version>3.7.5</etcd.latest.version>
    <!-- A directory with etcd, etcdctl and etcdutl; given as -De2d.etcd.dir=…, nothing is fetched. -->
    <e2d.etcd.dir>${maven.multiModuleProjectDirectory}/target/etcd/${etcd.version}</e2d.etcd.dir>
    <!-- Heap of each JVM that runs a module's tests: memory growing with the data must show. -->
    <e2d.test.heap>512m</e2d.test.heap>
    <!-- JVMs of one module at a time; more where the tests wait for etcds, timers and disks more than they compute. -->
    <e2d.test.forks>1</e2d.test.forks>
    <!-- Tests with the tag "long" are left to the profiles "full" and "rest". -->
    <e2d.test.with/>
    <e2d.test.without>long</e2d.test.without>
    <!-- So is Error Prone. -->
    <e2d.quick>true</e2d.quick>
    <!-- A quick build makes an appliance with only the etcd of the tests, and neither archive nor packages, which take minutes.
         It has its own directory, so that it never replaces what may be deployed. -->
    <e2d.etcd.newer.skip>true</e2d.etcd.newer.skip>
    <e2d.target>${maven.multiModuleProjectDirectory}/distribution/target</e2d.target>
    <e2d.output>${e2d.target}/quick</e2d.output>
    <!-- The file through which the JVMs of all modules share the machine: see SlotKeeper in e2d.testkit. -->
    <e2d.test.slotFile>${maven.multiModuleProjectDirectory}/target/test-slots</e2d.test.slotFile>
    <!-- Most tests are over before the second compiler pays; modules that compute have both. -->
    <e2d.test.options>-XX:+UseSerialGC -XX:TieredStopAtLevel=1</e2d.test.options>
    <!-- For modules in which only the long tests compute. -->
    <e2d.test.longOptions>-XX:+UseSerialGC -XX:TieredStopAtLevel=1</e2d.test.longOptions>

    <!-- Shipped libraries have their newest release, unless a comment says why not. Jars of which no code runs in e2d, such as
         annotations, common protos and tcnative, keep the version that their library asks for. So does the kXML within Felix. -->
    <osgi.core.version>8.0.0</osgi.core.version>
    <osgi.component.version>1.5.1</osgi.component.version>
    <felix.framework.version>8.1.0</felix.framework.version>
    <felix.scr.version>2.3.0</felix.scr.version>
    <felix.configadmin.version>1.10.0</felix.configadmin.version>
    <felix.metatype.version>1.2.4</felix.metatype.version>
    <felix.log.version>1.3.2</felix.log.version>
    <felix.eventadmin.version>1.6.4</felix.eventadmin.version>
    <felix.feature.version>1.0.2</felix.feature.version>
    <felix.cm.json.version>2.0.8</felix.cm.json.version>
    <osgi.feature.version>1.0.0</osgi.feature.version>
    <osgi.converter.version>1.0.9</osgi.converter.version>
    <osgi.promise.version>1.3.0</osgi.promise.version>
    <osgi.function.version>1.2.0</osgi.function.version>
    <parsson.version>1.1.9</parsson.version>
    <!-- Held back: the parent POM of 1.2.0 could not be had. -->
    <gogo.runtime.version>1.1.6</gogo.runtime.version>
    <gogo.command.version>1.1.2</gogo.command.version>
    <gogo.jline.version>1.1.8</gogo.jline.version>
    <!-- Held back: Gogo does not accept JLine 4. -->
    <jline.version>3.30.17</jline.version>
    <jetcd.version>0.8.7</jetcd.version>
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- jetcd needs vertx-grpc, which uses internals of Vert.x. The two must have the same minor version. -->
    <vertx.version>5.2.5</vertx.version>
    <vertx.grpc.version>5.2.4</vertx.grpc.version>
    <guava.version>33.8.0-jre</guava.version>
    <jackson.version>2.23.1</jackson.version>
    <netty.version>4.2.22.Final</netty.version>
    <jgroups.version>5.5.9.Final</jgroups.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <gson.version>2.15.0</gson.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <dnsjava.version>3.7.1</dnsjava.version>
    <commons.compress.version>1.28.0</commons.compress.version>
    <commons.codec.version>1.23.0</commons.codec.version>
    <commons.io.version>2.22.0</commons.io.version>
    <commons.lang.version>3.22.0</commons.lang.version>
    <zstd.version>1.6.0-3</zstd.version>
    <aws.version>2.61.10</aws.version>
    <!-- Held back: no later version could be had. The SDK's core accepts clients that are older than itself. -->
    <aws.imds.version>2.55.12</aws.imds.version>
    <s3proxy.version>4.4.0</s3proxy.version>
    <prometheus.version>1.10.0</prometheus.version>
    <uplot.version>1.6.30</uplot.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>

    <!-- Held back: plugins and programs with e2db use the contracts and @WithEtcd with JUnit 5. -->
    <junit.version>5.14.5</junit.version>
    <jmh.version>1.37</jmh.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <selenium.version>4.55.0</selenium.version>
    <axe.version>4.14.1</axe.version>
    <paxexam.version>4.14.0</paxexam.version>

    <surefire.version>3.7.0</surefire.version>
    <bnd.version>7.5.0</bnd.version>
    <errorprone.version>2.54.0</errorprone.version>
    <googlejavaformat.version>2.0.0</googlejavaformat.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.spi</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.internal</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.ownership</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.common</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.brain</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.transport</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.standby</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.etcd</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.etcd.client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.etcd.data</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.etcd.proxy</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.etcd.restore</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.etcd.supervisor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.gossip</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.crypto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.snapshot</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.config</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.discovery.digitalocean</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.discovery.aws</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.discovery.dns</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.discovery.file</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.discovery.static</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.storage.file</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.storage.s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.plugins</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.shell</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.launcher</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.db</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.db.test</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.db.service</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.recoverybundle</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.web</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.vitals</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.keyspace</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.report</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.commands</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.doctor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.contracts</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>sh.crit.e2d</groupId><artifactId>e2d.testkit.sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>osgi.core</artifactId><version>${osgi.core.version}</version><scope>provided</scope></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><version>8.1.0</version><scope>provided</scope></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId><version>${osgi.component.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><version>${osgi.component.version}</version><scope>provided</scope></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.metatype.annotations</artifactId><version>1.4.1</version><scope>provided</scope></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.cm</artifactId><version>1.6.1</version><scope>provided</scope></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.promise</artifactId><version>${osgi.promise.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.function</artifactId><version>${osgi.function.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.converter</artifactId><version>${osgi.converter.version}</version></dependency>
      <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.feature</artifactId><version>${osgi.feature.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId><version>${felix.framework.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.scr</artifactId><version>${felix.scr.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.configadmin</artifactId><version>${felix.configadmin.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.metatype</artifactId><version>${felix.metatype.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.log</artifactId><version>${felix.log.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.eventadmin</artifactId><version>${felix.eventadmin.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.feature</artifactId><version>${felix.feature.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.cm.json</artifactId><version>${felix.cm.json.version}</version></dependency>
      <dependency><groupId>org.eclipse.parsson</groupId><artifactId>jakarta.json</artifactId><version>${parsson.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.gogo.runtime</artifactId><version>${gogo.runtime.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.gogo.command</artifactId><version>${gogo.command.version}</version></dependency>
      <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.gogo.jline</artifactId><version>${gogo.jline.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version></dependency>
      <dependency><groupId>io.etcd</groupId><artifactId>jetcd-grpc</artifactId><version>${jetcd.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${aws.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>imds</artifactId><version>${aws.imds.version}</version></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-javalite</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-grpc</artifactId><version>${vertx.grpc.version}</version></dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>${commons.codec.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons.io.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>${commons.lang.version}</version></dependency>
      <dependency><groupId>org.jgroups</groupId><artifactId>jgroups</artifactId><version>${jgroups.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpg-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>dnsjava</groupId><artifactId>dnsjava</artifactId><version>${dnsjava.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>${commons.compress.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium.version}</version></dependency>
      <dependency>
        <groupId>com.deque.html.axe-core</groupId>
        <artifactId>selenium</artifactId>
        <version>${axe.version}</version>
        <!-- Wanted for its script alone. -->
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency>
        <groupId>org.gaul</groupId>
        <artifactId>s3proxy</artifactId>
        <version>${s3proxy.version}</version>
        <exclusions>
          <exclusion><groupId>com.google.cloud</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.azure</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.apache.jclouds.api</groupId><artifactId>openstack-swift</artifactId></exclusion>
          <exclusion><groupId>com.github.openstack4j.core</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>com.github.openstack4j.core.connectors</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-container-native</artifactId><version>${paxexam.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><artifactId>maven-assembly-plugin</artifactId><version>3.8.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><groupId>org.vafer</groupId><artifactId>jdeb</artifactId><version>1.15</version></plugin>
        <plugin><groupId>de.dentrassi.maven</groupId><artifactId>rpm</artifactId><version>1.13.0</version></plugin>
        <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId><version>2.9.3</version></plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>biz.aQute.bnd</groupId>
          <artifactId>bnd-maven-plugin</artifactId>
          <version>${bnd.version}</version>
          <extensions>true</extensions>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <forkCount>${e2d.test.forks}</forkCount>
            <groups>${e2d.test.with}</groups>
            <excludedGroups>${e2d.test.without}</excludedGroups>
            <argLine>-Xmx${e2d.test.heap} ${e2d.test.options} -XX:+HeapDumpOnOutOfMemoryError -XX:HeapDumpPath=${project.build.directory}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <!-- A test that hangs is a red test, not a build without an end. -->
            <forkedProcessTimeoutInSeconds>1800</forkedProcessTimeoutInSeconds>
            <systemPropertyVariables>
              <e2d.etcd.dir>${e2d.etcd.dir}</e2d.etcd.dir>
              <e2d.test.slotFile>${e2d.test.slotFile}</e2d.test.slotFile>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <forkCount>${e2d.test.forks}</forkCount>
            <groups>${e2d.test.with}</groups>
            <excludedGroups>${e2d.test.without}</excludedGroups>
            <argLine>-Xmx${e2d.test.heap} ${e2d.test.options}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <!-- This includes the wait for slots, and in a full run the clusters come one after the other. -->
            <forkedProcessTimeoutInSeconds>10800</forkedProcessTimeoutInSeconds>
            <systemPropertyVariables>
              <e2d.etcd.dir>${e2d.etcd.dir}</e2d.etcd.dir>
              <e2d.test.slotFile>${e2d.test.slotFile}</e2d.test.slotFile>
            </systemPropertyVariables>
          </configuration>
          <executions>
            <execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>build-environment</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[25,)</version></requireJavaVersion>
                <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <release>${maven.compiler.release}</release>
          <parameters>true</parameters>
          <proc>none</proc>
          <showWarnings>true</showWarnings>
          <failOnWarning>${e2d.failOnWarning}</failOnWarning>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-serial,-classfile,-requires-automatic,-exports</arg>
            <!-- Otherwise each joining of strings generates classes when it first runs, which slows every start. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <googleJavaFormat><version>${googlejavaformat.version}</version></googleJavaFormat>
            <removeUnusedImports/>
          </java>
        </configuration>
        <executions>
          <execution><id>format-check</id><phase>process-sources</phase><goals><goal>check</goal></goals></execution>
          <execution>
            <!-- Projects of their own: spotless:apply@format-of-examples -N -->
            <id>format-of-examples</id>
            <phase>process-sources</phase>
            <inherited>false</inherited>
            <goals><goal>check</goal></goals>
            <configuration>
              <java>
                <includes>
                  <include>docs/plugins/**/src/*/java/**/*.java</include>
                  <include>itests/*/src/test/consumer/*/src/*/java/**/*.java</include>
                </includes>
              </java>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Each JDK adds warnings, which must not stop the build on a system that has no JDK 25. -->
      <id>newer-jdk</id>
      <activation><jdk>[26,)</jdk></activation>
      <properties><e2d.failOnWarning>false</e2d.failOnWarning></properties>
    </profile>
    <profile>
      <id>full</id>
      <properties>
        <e2d.test.without/>
        <e2d.test.longOptions>-XX:+UseSerialGC</e2d.test.longOptions>
        <e2d.quick>false</e2d.quick>
        <e2d.output>${e2d.target}</e2d.output>
        <e2d.etcd.newer.skip>false</e2d.etcd.newer.skip>
      </properties>
    </profile>
    <profile>
      <!-- What "full" adds to a build without a profile. -->
      <id>rest</id>
      <properties>
        <e2d.test.with>long</e2d.test.with>
        <e2d.test.without/>
        <e2d.test.longOptions>-XX:+UseSerialGC</e2d.test.longOptions>
        <e2d.quick>false</e2d.quick>
        <e2d.output>${e2d.target}</e2d.output>
        <e2d.etcd.newer.skip>false</e2d.etcd.newer.skip>
      </properties>
    </profile>
    <profile>
      <id>packages</id>
      <activation><property><name>skipTests</name></property></activation>
      <properties>
        <e2d.output>${e2d.target}</e2d.output>
        <e2d.etcd.newer.skip>false</e2d.etcd.newer.skip>
      </properties>
    </profile>
    <profile>
      <id>named-architecture</id>
      <activation><property><name>e2d.arch</name></property></activation>
      <properties>
        <e2d.output>${e2d.target}/${e2d.arch}</e2d.output>
        <e2d.etcd.newer.skip>false</e2d.etcd.newer.skip>
      </properties>
    </profile>
    <profile>
      <!-- It overrides the profiles above. -->
      <id>quick-appliance</id>
      <activation><property><name>e2d.etcd.newer.skip</name><value>true</value></property></activation>
      <properties><e2d.output>${e2d.target}/quick</e2d.output></properties>
    </profile>
    <profile>
      <!-- A test that is asked for with -Dtest runs whatever its tag is. -->
      <id>named-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties><e2d.test.without/></properties>
    </profile>
    <profile>
      <!-- The root is the parent of every module, so it comes first in any selection of modules made with -am. -->
      <id>fetch-etcd</id>
      <activation><property><name>!e2d.etcd.dir</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>fetch-etcd</id>
                <phase>generate-test-resources</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${maven.multiModuleProjectDirectory}/distribution/fetch-etcd</executable>
                  <arguments>
                    <argument>--version</argument>
                    <argument>${etcd.version}</argument>
                    <argument>--dest</argument>
                    <argument>${e2d.etcd.dir}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
