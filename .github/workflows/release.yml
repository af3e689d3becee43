name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: ${{ github.workflow }}-${{ github.ref }}

defaults:
  run:
    shell: bash

env:
  # The steps convert it to lowercase, which the name of an image must be.
  IMAGE: ghcr.io/${{ github.repository_owner }}/quorate-node

jobs:
  images:
    name: Node images (${{ matrix.os }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    permissions:
      contents: read
      packages: write
    strategy:
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
      - name: Check the tag
        run: |
          expected=v$(jq -r .version package.json)
          if [ "$GITHUB_REF_NAME" != "$expected" ]; then
            echo "::error::The version in package.json needs the tag $expected."
            exit 1
          fi
      - name: Install and build
        run: |
          npm ci --ignore-scripts
          node scripts/build.mjs
          node scripts/bundle.mjs scripts/release/publish-images.ts dist/publish-images.cjs
      - name: Test a lab with each image
        run: |
          for mode in compact pods; do
            node bin/quorate.js up --driver docker --control-plane "$mode" --control-planes 1 --workers 1 | tee up.log
            if grep 'version skew' up.log; then echo "::warning::The image's kubectl is outside the supported version skew."; fi
            node bin/quorate.js e2e
            node bin/quorate.js delete
          done
      - name: Push the images
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          node dist/publish-images.cjs "${IMAGE,,}:$GITHUB_REF_NAME" > published.txt
      - uses: actions/upload-artifact@v6
        with:
          name: published-${{ matrix.os }}
          path: published.txt

  package:
    name: Tarball
    needs: images
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
      - uses: actions/download-artifact@v7
        with:
          pattern: published-*
          path: ${{ runner.temp }}
      - name: Pack Quorate with the digests of its images
        run: |
          cat "$RUNNER_TEMP"/published-*/published.txt > node-image/published.txt
          make package
          sha256sum quorate-*.tgz > SHA256SUMS
      - name: Check that users can pull the images
        run: |
          while read -r _ image; do
            if ! docker buildx imagetools inspect "$image"; then
              echo "::error::Cannot read $image without credentials. Make the package public, and run this job again."
              exit 1
            fi
          done < node-image/published.txt
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          for variant in compact full; do
            tag=${IMAGE,,}:$GITHUB_REF_NAME-$variant
            docker buildx imagetools create --tag "$tag" "$tag-amd64" "$tag-arm64"
          done
          gh release create "$GITHUB_REF_NAME" --verify-tag quorate-*.tgz SHA256SUMS \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
