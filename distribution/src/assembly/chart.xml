<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- This is what `helm package` would make, so that the build needs no helm. -->
  <id>chart</id>
  <formats><format>tgz</format></formats>
  <baseDirectory>e2d</baseDirectory>

  <fileSets>
    <fileSet>
      <directory>${project.basedir}/src/chart/e2d</directory>
      <outputDirectory/>
      <!-- These are links into the manual. -->
      <excludes><exclude>files/alerts.yml</exclude><exclude>files/dashboard.json</exclude></excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/../docs</directory>
      <outputDirectory>files</outputDirectory>
      <includes><include>alerts.yml</include><include>dashboard.json</include></includes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
