name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
          server-id: releases
          server-username: MAVEN_USERNAME
          server-password: MAVEN_PASSWORD
      - name: Check that the tag matches the project's version
        run: test "v$(mvn -B -q -N help:evaluate -Dexpression=project.version -DforceStdout)" = "$GITHUB_REF_NAME"
      - run: mvn -B verify
      - name: Build and deploy
        run: mvn -B -Prelease -DskipTests deploy -DaltDeploymentRepository="releases::${REPOSITORY:-file://$PWD/target/repository}"
        env:
          REPOSITORY: ${{ vars.MAVEN_REPOSITORY }}
          MAVEN_USERNAME: ${{ secrets.MAVEN_USERNAME }}
          MAVEN_PASSWORD: ${{ secrets.MAVEN_PASSWORD }}
      - name: Draft the release
        run: gh release create "$GITHUB_REF_NAME" --draft --notes-file CHANGELOG.md server/target/larchmq-"${GITHUB_REF_NAME#v}".*
        env:
          GH_TOKEN: ${{ github.token }}
