<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>packed</id>
  <formats><format>tar.gz</format></formats>
  <baseDirectory>e2d-${project.version}</baseDirectory>

  <fileSets>
    <fileSet>
      <directory>${e2d.output}/e2d-${project.version}</directory>
      <outputDirectory>.</outputDirectory>
      <!-- Class archives fit the Java alone that made them: lib/make-archives. -->
      <excludes>
        <exclude>bin/**</exclude>
        <exclude>etcd/**</exclude>
        <exclude>run/**</exclude>
        <exclude>lib/*.jsa</exclude>
        <exclude>lib/make-archives</exclude>
        <exclude>install</exclude>
      </excludes>
    </fileSet>
    <fileSet>
      <directory>${e2d.output}/e2d-${project.version}</directory>
      <outputDirectory>.</outputDirectory>
      <includes><include>lib/make-archives</include><include>install</include></includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>${e2d.output}/e2d-${project.version}/bin</directory>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>${e2d.output}/e2d-${project.version}/etcd</directory>
      <outputDirectory>etcd</outputDirectory>
      <fileMode>0755</fileMode>
    </fileSet>
  </fileSets>
</assembly>
