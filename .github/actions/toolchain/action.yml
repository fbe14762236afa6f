name: Toolchain
description: Installs the JDK and the Maven that build Primacy.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
        cache: maven
    - name: Install the version of Maven that ./mvnw names, with the runner's own Maven
      shell: bash
      run: |
        version=$(sed -n 's/^mavenVersion=//p' .mvn/wrapper/maven-wrapper.properties)
        cd "$RUNNER_TEMP"
        mvn -B -q dependency:copy -Dartifact="org.apache.maven:apache-maven:$version:tar.gz:bin" -DoutputDirectory=.
        tar -xzf "apache-maven-$version-bin.tar.gz"
        echo "$PWD/apache-maven-$version/bin" >>"$GITHUB_PATH"
