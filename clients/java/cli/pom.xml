<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>invalid.malote</groupId>
    <artifactId>malote-parent</artifactId>
    <version>0.7.0-dev</version>
  </parent>
  <artifactId>malote-cli</artifactId>
  <description>The malote command, in an executable jar. Packaging adds its builds to src/main/resources/malote/cli.</description>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive><manifest><mainClass>malote.cli.Main</mainClass></manifest></archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
