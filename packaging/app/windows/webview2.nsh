; Checks for Microsoft's WebView2 runtime, which draws the app's window. It never downloads anything.

!define WEBVIEW2_PAGE "https://developer.microsoft.com/microsoft-edge/webview2/"
; See "Detect if a WebView2 Runtime is already installed" in
; https://learn.microsoft.com/microsoft-edge/webview2/concepts/distribution.
!define WEBVIEW2_CLIENT "Microsoft\EdgeUpdate\Clients\{F3017226-FE2A-4295-8BDF-00C3A9A7E4C5}"

!macro ReturnIfInstalled HIVE KEY
  ReadRegStr $0 ${HIVE} "${KEY}\${WEBVIEW2_CLIENT}" pv
  ${If} $0 != ""
  ${AndIf} $0 != "0.0.0.0"
    Return
  ${EndIf}
!macroend

; The commands and a hidden app work without the runtime, so a user is only warned. Nobody would see
; that warning in a silent installation, which therefore fails unless it has /NOWEBVIEW2.
Function CheckWebView2
  !insertmacro ReturnIfInstalled HKLM "Software\WOW6432Node"
  !insertmacro ReturnIfInstalled HKCU "Software"
  ${If} ${Silent}
    ${GetParameters} $0
    ClearErrors
    ${GetOptions} $0 /NOWEBVIEW2 $1
    ${If} ${Errors}
      SetErrorLevel ${EXIT_NO_WEBVIEW2}
      Abort
    ${EndIf}
  ${ElseIf} ${Cmd} `MessageBox MB_YESNO|MB_ICONEXCLAMATION "$(NoWebView2)" IDYES`
    ExecShell open "${WEBVIEW2_PAGE}"
  ${EndIf}
FunctionEnd
