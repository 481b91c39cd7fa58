; Adds Sealpost to Explorer's "Send to" menu. Explorer appends the selected paths to the arguments.

!macro NSIS_HOOK_POSTINSTALL
  ; Like the installer's own shortcuts, it isn't created by an update or with /NS.
  ${If} $UpdateMode <> 1
  ${AndIf} $NoShortcutMode <> 1
    CreateShortcut "$SENDTO\${PRODUCTNAME}.lnk" "$INSTDIR\${MAINBINARYNAME}.exe" "--"
  ${EndIf}
!macroend

!macro NSIS_HOOK_POSTUNINSTALL
  ${If} $UpdateMode <> 1
    Delete "$SENDTO\${PRODUCTNAME}.lnk"
  ${EndIf}
!macroend
