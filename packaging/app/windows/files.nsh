; Installs all files or none, and removes them.
;
; The new files are first written beside the installed ones, as NAME.new. All installed files are
; then renamed to NAME.old before any new one gets its name. A failure undoes these steps, and even
; a killed installer never leaves programs of two versions in place.

; Inserts the macro ACTION for each installed file, with the file's path.
!macro ForEachFile ACTION
  !insertmacro ForEachProgram ${ACTION}
  !insertmacro ${ACTION} "$INSTDIR\LICENSE-APACHE.txt"
  !insertmacro ${ACTION} "$INSTDIR\LICENSE-MIT.txt"
  !insertmacro ${ACTION} "$INSTDIR\uninstall.exe"
!macroend

!macro ForEachProgram ACTION
  !insertmacro ${ACTION} "${APP}"
  !insertmacro ${ACTION} "$INSTDIR\WebView2Loader.dll"
  !insertmacro ${ACTION} "$INSTDIR\bin\sealpost.exe"
  !insertmacro ${ACTION} "$INSTDIR\bin\sealpost-relay.exe"
!macroend

; Sets $0 to PATH if that file can't be opened for writing, as is the case for a running program.
!macro FindLocked PATH
  ${If} $0 == ""
  ${AndIf} ${FileExists} "${PATH}"
    ClearErrors
    FileOpen $1 "${PATH}" a
    ${If} ${Errors}
      StrCpy $0 "${PATH}"
    ${Else}
      FileClose $1
    ${EndIf}
  ${EndIf}
!macroend

; Asks the user to stop the programs, and aborts if they don't. Killing one could interrupt a
; transfer or a relay that other devices depend on.
!macro RequireProgramsStopped
  ${Do}
    StrCpy $0 ""
    !insertmacro ForEachProgram FindLocked
    ${If} $0 == ""
      ${Break}
    ${EndIf}
    ${If} ${Cmd} `MessageBox MB_RETRYCANCEL|MB_ICONEXCLAMATION "$(InUse)" /SD IDCANCEL IDCANCEL`
      SetErrorLevel ${EXIT_IN_USE}
      Abort "$(NothingChanged)"
    ${EndIf}
  ${Loop}
!macroend

; Rename never replaces a file, so each of the two undo steps skips the files that weren't moved.
!macro MoveOldAside PATH
  ${If} ${FileExists} "${PATH}"
    Rename "${PATH}" "${PATH}.old"
  ${EndIf}
!macroend

!macro UndoMoveOldAside PATH
  Rename "${PATH}.old" "${PATH}"
!macroend

!macro MoveNewIn PATH
  Rename "${PATH}.new" "${PATH}"
!macroend

!macro UndoMoveNewIn PATH
  Rename "${PATH}" "${PATH}.new"
!macroend

!macro DeleteOld PATH
  Delete "${PATH}.old"
!macroend

!macro DeleteNew PATH
  Delete "${PATH}.new"
!macroend

!macro DeleteInstalled PATH
  ; Stopping at the first failure keeps the uninstaller, which comes last, for another attempt.
  ClearErrors
  Delete "${PATH}"
  ${If} ${Errors}
    StrCpy $0 "${PATH}"
    MessageBox MB_ICONSTOP "$(NotRemoved)" /SD IDOK
    Abort
  ${EndIf}
!macroend

Function InstallFiles
  SetOutPath $INSTDIR
  CreateDirectory "$INSTDIR\bin"
  ; An installer that was killed may have left these.
  !insertmacro ForEachFile DeleteOld

  ClearErrors
  File /oname=sealpost-app.exe.new "${PROGRAMS}\sealpost-app.exe"
  File /oname=WebView2Loader.dll.new "${PROGRAMS}\WebView2Loader.dll"
  File /oname=bin\sealpost.exe.new "${PROGRAMS}\sealpost.exe"
  File /oname=bin\sealpost-relay.exe.new "${PROGRAMS}\sealpost-relay.exe"
  File /oname=LICENSE-APACHE.txt.new "${ROOT}\LICENSE-APACHE"
  File /oname=LICENSE-MIT.txt.new "${ROOT}\LICENSE-MIT"
  WriteUninstaller "$INSTDIR\uninstall.exe.new"
  IfErrors failed

  !insertmacro ForEachFile MoveOldAside
  IfErrors restore_old
  !insertmacro ForEachFile MoveNewIn
  IfErrors take_new_out
  !insertmacro ForEachFile DeleteOld
  Return

take_new_out:
  !insertmacro ForEachFile UndoMoveNewIn
restore_old:
  !insertmacro ForEachFile UndoMoveOldAside
failed:
  MessageBox MB_ICONSTOP "$(NotWritten)" /SD IDOK
  Abort "$(NothingChanged)"
FunctionEnd

; This also runs if a File instruction aborts, for example on a full disk.
Function .onInstFailed
  !insertmacro ForEachFile DeleteNew
FunctionEnd

Function un.RemoveFiles
  !insertmacro ForEachFile DeleteOld
  !insertmacro ForEachFile DeleteNew
  !insertmacro ForEachFile DeleteInstalled
  ; A folder stays if it holds anything else.
  RMDir "$INSTDIR\bin"
  RMDir $INSTDIR
FunctionEnd
