; The installer's own texts. NSIS chooses the language of Windows, or else the first one.

!insertmacro MUI_LANGUAGE English
!insertmacro MUI_LANGUAGE German

LangString Welcome ${LANG_ENGLISH} "This installs the Sealpost app and the commands sealpost and \
  sealpost-relay for your user account, in:$\n$\n$INSTDIR$\n$\nAn installed version is replaced. \
  Your messages and keys are kept."
LangString Welcome ${LANG_GERMAN} "Die App Sealpost und die Befehle sealpost und sealpost-relay \
  werden für dein Benutzerkonto installiert, in:$\n$\n$INSTDIR$\n$\nEine vorhandene Version wird \
  ersetzt. Deine Nachrichten und Schlüssel bleiben erhalten."

LangString Installed ${LANG_ENGLISH} "Sealpost is in the Start menu.$\n$\nIf Windows Firewall asks, \
  allow Sealpost on private networks, so that your other devices can reach this computer."
LangString Installed ${LANG_GERMAN} "Sealpost steht im Startmenü.$\n$\nWenn die Windows-Firewall \
  fragt, erlaube Sealpost in privaten Netzwerken, damit deine anderen Geräte diesen Computer erreichen."

LangString NoWebView2 ${LANG_ENGLISH} "Sealpost can’t show its window on this computer yet, because \
  the Microsoft Edge WebView2 Runtime is missing.$\n$\nInstall the “Evergreen Bootstrapper” from \
  ${WEBVIEW2_PAGE} before you start Sealpost.$\n$\nOpen that page now? Sealpost is installed either way."
LangString NoWebView2 ${LANG_GERMAN} "Sealpost kann sein Fenster auf diesem Computer noch nicht \
  zeigen, weil die Microsoft Edge WebView2 Runtime fehlt.$\n$\nInstalliere den „Evergreen \
  Bootstrapper“ von ${WEBVIEW2_PAGE}, bevor du Sealpost startest.$\n$\nDiese Seite jetzt öffnen? \
  Sealpost wird in jedem Fall installiert."

; In InUse and NotRemoved, $0 is the path of a file.
LangString InUse ${LANG_ENGLISH} "This file is in use or read-only:$\n$\n$0$\n$\nChoose “Quit” from \
  Sealpost’s tray menu, and stop any sealpost or sealpost-relay command. Then try again."
LangString InUse ${LANG_GERMAN} "Diese Datei ist in Gebrauch oder schreibgeschützt:$\n$\n$0$\n$\nWähle \
  „Beenden“ im Menü von Sealpost im Infobereich, und beende laufende Befehle sealpost und \
  sealpost-relay. Versuche es dann noch einmal."

LangString NotRemoved ${LANG_ENGLISH} "This file could not be removed:$\n$\n$0$\n$\nClose the program \
  that uses it, and uninstall Sealpost again."
LangString NotRemoved ${LANG_GERMAN} "Diese Datei ließ sich nicht entfernen:$\n$\n$0$\n$\nSchließe \
  das Programm, das sie benutzt, und deinstalliere Sealpost noch einmal."

LangString NotWritten ${LANG_ENGLISH} "Sealpost was not installed, because a file in this folder \
  could not be written:$\n$\n$INSTDIR$\n$\nCheck that the disk has space and that no other program \
  uses the folder. Then start the installer again."
LangString NotWritten ${LANG_GERMAN} "Sealpost wurde nicht installiert, weil sich eine Datei in diesem \
  Ordner nicht schreiben ließ:$\n$\n$INSTDIR$\n$\nPrüfe, ob auf dem Laufwerk Platz ist und kein \
  anderes Programm den Ordner benutzt. Starte die Installation dann noch einmal."

LangString NothingChanged ${LANG_ENGLISH} "Nothing was changed."
LangString NothingChanged ${LANG_GERMAN} "Es wurde nichts geändert."

LangString DataIsKept ${LANG_ENGLISH} "This removes Sealpost’s programs and shortcuts.$\n$\nYour saved \
  files, your keys in the Credential Manager and your messages are kept, so a new installation \
  continues with them. The messages are in:$\n$\n$LOCALAPPDATA\${IDENTIFIER}"
LangString DataIsKept ${LANG_GERMAN} "Die Programme und Verknüpfungen von Sealpost werden \
  entfernt.$\n$\nDeine gespeicherten Dateien, deine Schlüssel in der Anmeldeinformationsverwaltung und \
  deine Nachrichten bleiben erhalten; eine neue Installation verwendet sie weiter. Die Nachrichten \
  liegen in:$\n$\n$LOCALAPPDATA\${IDENTIFIER}"
