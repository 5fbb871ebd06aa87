<!-- The jars of the Kafka distribution that the wrappers and tests need; Maven resolves what they depend on. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>skarab</groupId>
  <artifactId>kafka-jvm</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <!-- The script kafka-jvm sets ${kafka}. -->
  <properties><previous>4.3.1</previous></properties>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-shell</artifactId><version>${kafka}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId><version>${kafka}</version></dependency>
    <!-- The file connectors and MirrorMaker of 4.4.0 were not available from Maven. The first are plugins, so any worker runs them. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-file</artifactId><version>${previous}</version></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-core</artifactId><version>2.25.4</version></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j-impl</artifactId><version>2.25.4</version></dependency>
  </dependencies>
  <profiles>
    <profile>
      <id>previous</id>
      <dependencies>
        <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-mirror</artifactId><version>${kafka}</version></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
