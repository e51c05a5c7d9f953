<metatype:MetaData xmlns:metatype="http://www.osgi.org/xmlns/metatype/v1.2.0">
  <OCD id="settings" name="Listed peers">
    <AD id="hosts" type="String" cardinality="7"/>
    <AD id=".pin" type="Password" required="false"/>
  </OCD>
  <Designate pid="listed"><Object ocdref="settings"/></Designate>
</metatype:MetaData>
