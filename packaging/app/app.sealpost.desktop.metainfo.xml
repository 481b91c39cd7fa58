<?xml version="1.0" encoding="UTF-8"?>
<component type="desktop-application">
  <id>app.sealpost.desktop</id>
  <launchable type="desktop-id">Sealpost.desktop</launchable>
  <name>Sealpost</name>
  <summary>Private messages between your own devices and small groups</summary>
  <summary xml:lang="de">Private Nachrichten zwischen eigenen Geräten und in kleinen Gruppen</summary>
  <metadata_license>CC0-1.0</metadata_license>
  <project_license>MIT OR Apache-2.0</project_license>
  <developer id="app.sealpost">
    <name>The Sealpost contributors</name>
  </developer>
  <description>
    <p>
      Sealpost carries messages between the devices of one person or of a small group. Only the
      devices of the group can read them. There is no account, and no company in between: a
      relay in your own network, started with one click, keeps what is on its way.
    </p>
    <p xml:lang="de">
      Sealpost bringt Nachrichten zwischen den Geräten einer Person oder einer kleinen Gruppe hin
      und her. Nur die Geräte der Gruppe können sie lesen. Es gibt kein Konto und keine Firma
      dazwischen: Ein Relay im eigenen Netz, mit einem Klick gestartet, bewahrt auf, was
      unterwegs ist.
    </p>
    <ul>
      <li>Phones join by scanning a code; there is nothing to install on them</li>
      <li xml:lang="de">Handys kommen dazu, indem sie einen Code scannen; zu installieren ist dort nichts</li>
      <li>Each message says how far it has come, and nothing is lost on the way</li>
      <li xml:lang="de">Jede Nachricht sagt, wie weit sie gekommen ist, und keine geht unterwegs verloren</li>
      <li>Works without the internet, on the local network alone</li>
      <li xml:lang="de">Geht auch ohne Internet, allein im lokalen Netz</li>
    </ul>
  </description>
  <categories>
    <category>Network</category>
    <category>InstantMessaging</category>
  </categories>
  <provides>
    <binary>sealpost-app</binary>
    <binary>sealpost</binary>
    <mediatype>x-scheme-handler/trueseal</mediatype>
  </provides>
  <requires>
    <display_length compare="ge">360</display_length>
  </requires>
  <supports>
    <control>keyboard</control>
    <control>pointing</control>
    <control>touch</control>
  </supports>
  <content_rating type="oars-1.1">
    <content_attribute id="social-chat">intense</content_attribute>
  </content_rating>
  <releases>
    <release version="0.5.0" date="2027-01-09" type="development"/>
    <release version="0.4.0" date="2027-01-03" type="development"/>
    <release version="0.3.0" date="2026-12-30" type="development"/>
    <release version="0.2.0" date="2026-12-26" type="development"/>
    <release version="0.1.0" date="2026-11-30" type="development"/>
  </releases>
</component>
