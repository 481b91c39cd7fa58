; The Windows installer. It installs the app, the command line and the relay for one user, and needs
; no administrator rights. scripts/package-windows compiles it, and defines VERSION, PROGRAMS (the
; folder of the built programs) and OUTPUT.
;
;   /S           install or uninstall silently
;   /NOWEBVIEW2  with /S, install even if WebView2 is missing
;   /D=FOLDER    install into this folder; it must be the last argument and have no quotes

Target amd64-unicode
RequestExecutionLevel user
ManifestDPIAware true
SetCompressor /SOLID lzma
AllowSkipFiles off

!define ROOT "..\..\.."
!define APP "$INSTDIR\sealpost-app.exe"
; The same as `identifier` in tauri.conf.json. It names the data folder and the sender of toasts.
!define IDENTIFIER "app.sealpost.desktop"
; These keys and the default folder are those of Tauri's installer, so that this one upgrades it.
!define FOLDER_KEY "Software\sealpost\Sealpost"
!define UNINSTALL_KEY "Software\Microsoft\Windows\CurrentVersion\Uninstall\Sealpost"

; NSIS itself exits with 1 if the user cancels, and with 2 after any other failure.
!define EXIT_IN_USE 3
!define EXIT_NO_WEBVIEW2 4

Name Sealpost
OutFile "${OUTPUT}"
InstallDir "$LOCALAPPDATA\Sealpost"
InstallDirRegKey HKCU "${FOLDER_KEY}" ""
BrandingText "Sealpost ${VERSION}"

; Windows accepts only four numbers here, so a suffix such as "-rc.1" is cut off.
!searchparse "${VERSION}-" "" VERSION_NUMBERS "-"
VIProductVersion "${VERSION_NUMBERS}.0"
VIAddVersionKey /LANG=0 ProductName Sealpost
VIAddVersionKey /LANG=0 ProductVersion "${VERSION}"
VIAddVersionKey /LANG=0 FileDescription "Sealpost Setup"
VIAddVersionKey /LANG=0 FileVersion "${VERSION}"
VIAddVersionKey /LANG=0 LegalCopyright "The Sealpost contributors"

!include FileFunc.nsh
!include LogicLib.nsh
!include MUI2.nsh

!define MUI_ICON "${ROOT}\icons\icon.ico"
!define MUI_UNICON "${ROOT}\icons\icon.ico"
!define MUI_WELCOMEPAGE_TEXT "$(Welcome)"
!insertmacro MUI_PAGE_WELCOME
!insertmacro MUI_PAGE_INSTFILES
!define MUI_FINISHPAGE_TEXT "$(Installed)"
!define MUI_FINISHPAGE_TEXT_LARGE
!define MUI_FINISHPAGE_RUN "${APP}"
!insertmacro MUI_PAGE_FINISH
!define MUI_WELCOMEPAGE_TEXT "$(DataIsKept)"
!insertmacro MUI_UNPAGE_WELCOME
!insertmacro MUI_UNPAGE_INSTFILES

!include files.nsh
!include path.nsh
!include shell.nsh
!include webview2.nsh
!include texts.nsh

Section Install
  Call CheckWebView2
  !insertmacro RequireProgramsStopped
  Call InstallFiles

  WriteRegStr HKCU "${FOLDER_KEY}" "" $INSTDIR
  WriteRegStr HKCU "${UNINSTALL_KEY}" DisplayName Sealpost
  WriteRegStr HKCU "${UNINSTALL_KEY}" DisplayIcon '"${APP}"'
  WriteRegStr HKCU "${UNINSTALL_KEY}" DisplayVersion "${VERSION}"
  WriteRegStr HKCU "${UNINSTALL_KEY}" Publisher "The Sealpost contributors"
  WriteRegStr HKCU "${UNINSTALL_KEY}" InstallLocation '"$INSTDIR"'
  WriteRegStr HKCU "${UNINSTALL_KEY}" UninstallString '"$INSTDIR\uninstall.exe"'
  WriteRegStr HKCU "${UNINSTALL_KEY}" QuietUninstallString '"$INSTDIR\uninstall.exe" /S'
  WriteRegDWORD HKCU "${UNINSTALL_KEY}" NoModify 1
  WriteRegDWORD HKCU "${UNINSTALL_KEY}" NoRepair 1

  !insertmacro EditPath add
  Call AddToShell
SectionEnd

; Profiles and their keys in the Credential Manager are never touched.
Section Uninstall
  !insertmacro RequireProgramsStopped
  Call un.RemoveFiles
  !insertmacro EditPath remove
  Call un.RemoveFromShell
  Call un.RemoveLoginEntries

  DeleteRegKey HKCU "${UNINSTALL_KEY}"
  DeleteRegKey HKCU "${FOLDER_KEY}"
  DeleteRegKey /ifempty HKCU "Software\sealpost"
SectionEnd
