; The app's shortcuts, URL schemes and start-at-login entries.

!include Integration.nsh
!include Win\COM.nsh
!include Win\Propkey.nsh

!define MENU_SHORTCUT "$SMPROGRAMS\Sealpost.lnk"
!define SEND_TO_SHORTCUT "$SENDTO\Sealpost.lnk"
!define RUN_KEY "Software\Microsoft\Windows\CurrentVersion\Run"
!define RUN_SWITCH_KEY "Software\Microsoft\Windows\CurrentVersion\Explorer\StartupApproved\Run"

!define INVITATION_COMMAND '"${APP}" "%1"'
; A click on a toast opens this scheme. Any web page can do the same, so the command passes nothing
; on, and can only show the window.
!define SHOW_COMMAND '"${APP}"'

!macro AddScheme SCHEME COMMAND
  WriteRegStr HKCU "Software\Classes\${SCHEME}" "" "URL:Sealpost"
  WriteRegStr HKCU "Software\Classes\${SCHEME}" "URL Protocol" ""
  WriteRegStr HKCU "Software\Classes\${SCHEME}\DefaultIcon" "" '"${APP}",0'
  WriteRegStr HKCU "Software\Classes\${SCHEME}\shell\open\command" "" '${COMMAND}'
!macroend

; Keeps a scheme that another program has taken over.
!macro RemoveScheme SCHEME COMMAND
  ReadRegStr $0 HKCU "Software\Classes\${SCHEME}\shell\open\command" ""
  ${If} $0 == '${COMMAND}'
    DeleteRegKey HKCU "Software\Classes\${SCHEME}"
  ${EndIf}
!macroend

Function AddToShell
  CreateShortcut "${MENU_SHORTCUT}" "${APP}"
  Call SetAppUserModelId
  ; Explorer appends the selected paths to the shortcut's arguments.
  CreateShortcut "${SEND_TO_SHORTCUT}" "${APP}" "--"
  !insertmacro AddScheme trueseal '${INVITATION_COMMAND}'
  !insertmacro AddScheme sealpost-show '${SHOW_COMMAND}'
  ${NotifyShell_AssocChanged}
FunctionEnd

Function un.RemoveFromShell
  ${UnpinShortcut} "${MENU_SHORTCUT}"
  Delete "${MENU_SHORTCUT}"
  Delete "${SEND_TO_SHORTCUT}"
  !insertmacro RemoveScheme trueseal '${INVITATION_COMMAND}'
  !insertmacro RemoveScheme sealpost-show '${SHOW_COMMAND}'
  ${NotifyShell_AssocChanged}
FunctionEnd

; Windows shows a program's toasts only if a shortcut in the Start menu has their sender's ID.
; $0 is the shortcut, $1 its file and $2 its properties.
Function SetAppUserModelId
  !insertmacro ComHlpr_CreateInProcInstance ${CLSID_ShellLink} ${IID_IShellLink} r0 ""
  ${If} $0 P= 0
    Return
  ${EndIf}
  ${IUnknown::QueryInterface} $0 '("${IID_IPersistFile}", .r1)'
  ${IUnknown::QueryInterface} $0 '("${IID_IPropertyStore}", .r2)'
  ${If} $1 P<> 0
  ${AndIf} $2 P<> 0
    ; The path goes through a register, because System::Call would parse the quotes in a user's name.
    StrCpy $3 "${MENU_SHORTCUT}"
    ${IPersistFile::Load} $1 '(r3, ${STGM_READWRITE})'
    System::Call '*${SYSSTRUCT_PROPERTYKEY}(${PKEY_AppUserModel_ID}) p .r4'
    System::Call '*${SYSSTRUCT_PROPVARIANT}(${VT_LPWSTR}) p .r5'
    System::Call 'shlwapi::SHStrDupW(w "${IDENTIFIER}", *p .r6)'
    ${V_SetPointer} $5 "" r6
    ${IPropertyStore::SetValue} $2 '(r4, r5)'
    ${IPropertyStore::Commit} $2 ""
    ${IPersistFile::Save} $1 '(r3, 1)'
    !insertmacro PropVariantClear $5
    System::Free $4
    System::Free $5
  ${EndIf}
  !insertmacro ComHlpr_SafeRelease $2
  !insertmacro ComHlpr_SafeRelease $1
  ${IUnknown::Release} $0 ""
FunctionEnd

; Removes the values that start the removed app. Each profile can have one.
Function un.RemoveLoginEntries
  StrLen $3 '"${APP}"'
  StrCpy $0 0
  ${Do}
    ClearErrors
    EnumRegValue $1 HKCU "${RUN_KEY}" $0
    ${If} ${Errors}
      ${Break}
    ${EndIf}
    ReadRegStr $2 HKCU "${RUN_KEY}" $1
    StrCpy $2 $2 $3
    ${If} $2 == '"${APP}"'
      DeleteRegValue HKCU "${RUN_SWITCH_KEY}" $1
      ClearErrors
      DeleteRegValue HKCU "${RUN_KEY}" $1
      ${IfNot} ${Errors}
        ; Deleting a value changes the indexes of the others.
        StrCpy $0 -1
      ${EndIf}
    ${EndIf}
    IntOp $0 $0 + 1
  ${Loop}
FunctionEnd
