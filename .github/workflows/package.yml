# Packages of all systems, from a tag or by hand. They are kept with the run; whoever publishes
# a release signs and uploads them.
name: package

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  linux:
    runs-on: ubuntu-24.04
    # The oldest system that the packages are to run on, and root of it: the package test makes
    # a system of its own.
    container:
      image: rust:1.100-bookworm
      options: --privileged
    timeout-minutes: 90
    env:
      # A container has no FUSE, by which the AppImage tool would mount itself.
      APPIMAGE_EXTRACT_AND_RUN: "1"
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: apt-get update && apt-get install -y file xdg-utils
      - run: scripts/package --appimage
      - run: scripts/package-test
      - uses: actions/upload-artifact@v4
        with:
          name: linux
          path: target/packages
          if-no-files-found: error
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: screenshot-linux
          path: target/package/installed.png

  # Both are built on Debian and tried there, under Wine and QEMU. Debian's NSIS can make a 64-bit
  # installer, so the one that ships is the one that the tests run.
  cross:
    strategy:
      fail-fast: false
      matrix:
        platform: [windows, arm64]
    runs-on: ubuntu-24.04
    container:
      image: rust:1.100-bookworm
      options: --privileged
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: make package-${{ matrix.platform }}
      - run: make package-${{ matrix.platform }}-test
      - name: Add the stand-alone relay
        if: matrix.platform == 'windows'
        run: cp target/x86_64-pc-windows-gnu/release/sealpost-relay.exe target/packages
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.platform }}
          path: target/packages
          if-no-files-found: error

  # Under a real systemd, with all that the unit takes away from the relay.
  relay:
    needs: linux
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    env:
      CONFIG: /etc/sealpost-relay/relay.toml
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: linux
      - run: sudo apt-get install -y ./sealpost-relay_*.deb
      - run: systemctl is-active sealpost-relay && sealpost-relay health --config "$CONFIG"
      - name: It announces itself, as a relay at home does
        run: |
          sudo mkdir -p /etc/systemd/system/sealpost-relay.service.d
          printf '[Service]\nEnvironment=TRUESEAL_RELAY_ANNOUNCE=true\n' |
            sudo tee /etc/systemd/system/sealpost-relay.service.d/announce.conf
          sudo systemctl daemon-reload
          sudo systemctl restart sealpost-relay
          sleep 5
          systemctl is-active sealpost-relay && sealpost-relay health --config "$CONFIG"
      - name: Removing and purging it keeps its key
        run: |
          sudo sha256sum /var/lib/sealpost-relay/keypair.hex | tee before
          sudo apt-get purge -y sealpost-relay
          sudo sha256sum --check before

  windows:
    needs: cross
    # Also if the arm64 packages have failed.
    if: ${{ !cancelled() }}
    runs-on: windows-2025
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: windows
      - name: The installer adds the commands to a long PATH, and names the sender of toasts
        run: |
          $before = (1..1000 | ForEach-Object { "C:\tool$_" }) -join ';'
          [Environment]::SetEnvironmentVariable('Path', $before, 'User')
          Set-Content -NoNewline path-before.txt $before
          $code = (Start-Process -Wait -PassThru (Get-Item Sealpost_*-setup.exe).FullName /S).ExitCode
          if ($code) { throw "The installer exited with $code." }
          $added = [Environment]::GetEnvironmentVariable('Path', 'User').Replace($before, '').Trim(';')
          foreach ($command in 'sealpost', 'sealpost-relay') {
            & "$added\$command.exe" --version
            if ($LASTEXITCODE) { throw "$command failed." }
          }
          $menu = (New-Object -ComObject Shell.Application).NameSpace([Environment]::GetFolderPath('Programs'))
          $id = $menu.ParseName('Sealpost.lnk').ExtendedProperty('System.AppUserModel.ID')
          if ($id -ne 'app.sealpost.desktop') { throw "The shortcut's ID is '$id'." }
      - name: It refuses to upgrade a running program, and upgrades a stopped one
        run: |
          function Test-Upgrade($expected) {
            $code = (Start-Process -Wait -PassThru (Get-Item Sealpost_*-setup.exe).FullName /S).ExitCode
            if ($code -ne $expected) { throw "The installer exited with $code instead of $expected." }
          }
          $relay = Start-Process -PassThru -NoNewWindow "$env:LOCALAPPDATA\Sealpost\bin\sealpost-relay.exe" `
            'run --no-config --data-dir relay-data'
          Test-Upgrade 3
          $relay.Kill()
          $relay.WaitForExit()
          Test-Upgrade 0
      - name: The installed app shows and sends messages
        shell: bash
        run: |
          folder=$(cygpath "$LOCALAPPDATA")/Sealpost
          scripts/smoke-test "$folder/sealpost-app.exe" "$folder/bin/sealpost.exe" "$PWD/installed.png"
      - name: The uninstaller removes the programs and restores the PATH
        run: |
          Start-Process -Wait "$env:LOCALAPPDATA\Sealpost\uninstall.exe" /S
          if (Test-Path "$env:LOCALAPPDATA\Sealpost\sealpost-app.exe") { throw 'The app was not removed.' }
          $path = [Environment]::GetEnvironmentVariable('Path', 'User')
          if ($path -ne (Get-Content path-before.txt)) { throw 'The PATH was not restored.' }
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: screenshot-windows
          path: installed.png

  # The signature is ad hoc unless the repository has the secrets APPLE_CERTIFICATE (a Developer ID
  # Application certificate with its key, as a .p12 file in base64) and APPLE_CERTIFICATE_PASSWORD.
  # Notarising also needs APPLE_ID, APPLE_PASSWORD (an app-specific one) and APPLE_TEAM_ID.
  macos:
    runs-on: macos-15
    timeout-minutes: 180
    env:
      HAS_CERTIFICATE: ${{ secrets.APPLE_CERTIFICATE != '' }}
      NOTARISES: ${{ secrets.APPLE_CERTIFICATE != '' && secrets.APPLE_ID != '' }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: rustup toolchain install 1.100 --profile minimal && rustup default 1.100
      - run: rustup target add {aarch64,x86_64}-apple-darwin
      - run: npm ci --no-audit --no-fund
      - run: npm run build
      - name: Build the command line and the relay
        run: |
          MACOSX_DEPLOYMENT_TARGET=$(jq -r .bundle.macOS.minimumSystemVersion tauri.conf.json)
          export MACOSX_DEPLOYMENT_TARGET
          cargo build --locked --release --package=sealpost-{cli,relay} --target={aarch64,x86_64}-apple-darwin
          mkdir -p target/package target/packages
          for program in sealpost sealpost-relay; do
            lipo -create -output "target/package/$program" target/{aarch64,x86_64}-apple-darwin/release/"$program"
          done
      # Bundling is a later step, so that no build script sees the secrets.
      - run: npx tauri build --ci --no-bundle --target universal-apple-darwin -- --locked --package sealpost
      - name: Import the Developer ID
        if: env.HAS_CERTIFICATE == 'true'
        env:
          CERTIFICATE: ${{ secrets.APPLE_CERTIFICATE }}
          CERTIFICATE_PASSWORD: ${{ secrets.APPLE_CERTIFICATE_PASSWORD }}
        run: |
          keychain=$RUNNER_TEMP/signing.keychain-db
          password=$(openssl rand -hex 16)
          base64 --decode <<<"$CERTIFICATE" >"$RUNNER_TEMP/certificate.p12"
          security create-keychain -p "$password" "$keychain"
          security set-keychain-settings "$keychain"
          security unlock-keychain -p "$password" "$keychain"
          security import "$RUNNER_TEMP/certificate.p12" -k "$keychain" -P "$CERTIFICATE_PASSWORD" -T /usr/bin/codesign
          security set-key-partition-list -S apple-tool:,apple: -k "$password" "$keychain" >/dev/null
          security list-keychains -d user -s "$keychain" login.keychain-db
          identity=$(security find-identity -v -p codesigning "$keychain" | grep -m 1 -o 'Developer ID Application[^"]*')
          echo "APPLE_SIGNING_IDENTITY=$identity" >>"$GITHUB_ENV"
      # Tauri refuses a sidecar that is named like the app's crate, so the command is a plain file of
      # the bundle. It doesn't sign those, and a bundle with unsigned code can't be signed.
      - name: Sign and pack the app and the relay
        env:
          APPLE_ID: ${{ secrets.APPLE_ID }}
          APPLE_PASSWORD: ${{ secrets.APPLE_PASSWORD }}
          APPLE_TEAM_ID: ${{ secrets.APPLE_TEAM_ID }}
        run: |
          # Tauri notarises if these are set, even if they are empty.
          [ "$NOTARISES" = true ] || unset APPLE_ID APPLE_PASSWORD APPLE_TEAM_ID
          codesign --force --sign "${APPLE_SIGNING_IDENTITY:--}" ${APPLE_SIGNING_IDENTITY:+--timestamp} \
            --options runtime target/package/sealpost{,-relay}
          npx tauri bundle --ci --bundles dmg --target universal-apple-darwin --config packaging/app/bundle-macos.json
          cp target/universal-apple-darwin/release/bundle/dmg/*.dmg target/packages
          relay=target/packages/sealpost-relay_macos.zip
          ditto -c -k target/package/sealpost-relay "$relay"
          if [ "$NOTARISES" = true ]; then
            xcrun notarytool submit "$relay" --wait \
              --apple-id "$APPLE_ID" --password "$APPLE_PASSWORD" --team-id "$APPLE_TEAM_ID"
          fi
      - uses: actions/upload-artifact@v4
        with:
          name: macos
          path: target/packages
          if-no-files-found: error
      - name: The installed bundle is signed, and its command runs through a link
        run: |
          hdiutil attach -nobrowse -mountpoint /Volumes/Sealpost target/universal-apple-darwin/release/bundle/dmg/*.dmg
          ditto /Volumes/Sealpost/Sealpost.app /Applications/Sealpost.app
          codesign --verify --deep --strict /Applications/Sealpost.app
          [ "$NOTARISES" != true ] || spctl --assess /Applications/Sealpost.app
          sudo ln -s /Applications/Sealpost.app/Contents/MacOS/sealpost /usr/local/bin/
          sealpost --version
          target/package/sealpost-relay --version
      - name: The installed app shows and sends messages
        run: scripts/smoke-test /Applications/Sealpost.app/Contents/MacOS/sealpost-app /usr/local/bin/sealpost "$PWD/installed.png"
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: screenshot-macos
          path: installed.png

  container:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: podman build --format docker -f packaging/Containerfile -t sealpost-relay .
      - name: It becomes healthy, stops cleanly and keeps its key in the volume
        run: |
          for start in first second; do
            podman run --detach --name "$start" --stop-timeout 20 -v sealpost:/data sealpost-relay
            timeout 60 sh -c "until podman healthcheck run $start; do sleep 1; done"
            podman exec "$start" sealpost-relay address --host localhost >"$start.address"
            podman stop "$start"
            test "$(podman wait "$start")" = 0
          done
          cmp first.address second.address

  # The steps at the top of compose.yaml and compose.https.yaml.
  cluster:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    defaults:
      run:
        working-directory: packaging/cluster
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: printf 'RELAY_KEY=%s\nDATABASE_PASSWORD=%s\n' "$(openssl rand -hex 32)" "$(openssl rand -hex 16)" >.env
      - run: |
          openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=localhost -addext subjectAltName=DNS:localhost \
            -keyout "$RUNNER_TEMP/key.pem" -out "$RUNNER_TEMP/certificate.pem"
          cat "$RUNNER_TEMP"/{certificate,key}.pem >"$RUNNER_TEMP/https.pem"
          sudo install -D -o 99 -m 400 "$RUNNER_TEMP/https.pem" /etc/sealpost-relay/https.pem
          echo COMPOSE_FILE=compose.yaml:compose.https.yaml >>.env
      - run: docker compose up --detach --build --wait --wait-timeout 180
      - name: The relays share their database
        run: |
          docker compose exec -T relay1 sealpost-relay token new family >/dev/null
          docker compose exec -T relay2 sealpost-relay token list | grep family
          docker compose exec -T relay3 sealpost-relay address --host localhost
      - name: The proxy serves the phone page while a relay is stopped
        run: |
          docker compose stop relay1
          curl --fail --retry 10 --retry-all-errors --cacert "$RUNNER_TEMP/certificate.pem" \
            --output /dev/null https://localhost/p
      - if: failure()
        run: docker compose logs
