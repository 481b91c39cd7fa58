; Puts the sealpost and sealpost-relay commands on the user's PATH.

; Adds (ACTION is "add") or removes ("remove") the commands' folder. It is a folder of its own, so
; that uninstall.exe doesn't become a command.
;
; An NSIS string holds 1,024 characters, and ReadRegStr would lose a longer PATH. So the value stays
; in a buffer, as ";PATH;", and keeps its type and its %VARIABLES%. One that can't be read is left alone.
!macro EditPath ACTION
  !define /redef SEALPOST_PATH "p -2147483647, w 'Environment', w 'Path'" ; in HKEY_CURRENT_USER
  System::Store S
  ; Zeroed, with room for the 65,536 bytes that are read and for the new entry.
  System::Alloc 131072
  Pop $0
  IntPtrOp $1 $0 + 2
  ; The flags accept REG_SZ and REG_EXPAND_SZ, and expand nothing. $2 is the type, $3 the error.
  System::Call "advapi32::RegGetValueW(${SEALPOST_PATH}, i 0x10000006, *i .r2, p r1, *i 65536) i .r3"
  ${If} $3 == 2 ; ERROR_FILE_NOT_FOUND
    StrCpy $2 2 ; REG_EXPAND_SZ
    StrCpy $3 0
  ${EndIf}
  ${If} $3 == 0
    System::Call "*$0(&i2 59)" ; a semicolon
    System::Call "kernel32::lstrlenW(p r1) i .r3"
    ${If} $3 > 0
      System::Call "kernel32::lstrcatW(p r0, w ';')"
    ${EndIf}
    StrCpy $4 "$INSTDIR\bin;"
    StrCpy $5 ";$4"
    System::Call "shlwapi::StrStrIW(p r0, w r5) p .r6"
    !if "${ACTION}" == "add"
    ${If} $6 == 0
      System::Call "kernel32::lstrcatW(p r0, w r4)"
    !else
    ${If} $6 P<> 0
      ; Moves what follows the entry over it, with the terminator.
      StrLen $3 $4
      IntOp $3 $3 * 2
      IntPtrOp $7 $6 + $3
      System::Call "kernel32::lstrlenW(p r7) i .r3"
      IntOp $3 $3 * 2
      IntOp $3 $3 + 2
      System::Call "kernel32::RtlMoveMemory(p r6, p r7, p r3)"
    !endif
      System::Call "kernel32::lstrlenW(p r1) i .r3"
      ${If} $3 == 0
        DeleteRegValue HKCU "Environment" "Path"
      ${Else}
        ; The last semicolon becomes the terminator.
        IntOp $3 $3 * 2
        IntPtrOp $7 $0 + $3
        System::Call "*$7(&i2 0)"
        System::Call "advapi32::RegSetKeyValueW(${SEALPOST_PATH}, i r2, p r1, i r3)"
      ${EndIf}
      SendMessage ${HWND_BROADCAST} ${WM_SETTINGCHANGE} 0 "STR:Environment" /TIMEOUT=1000
    ${EndIf}
  ${EndIf}
  System::Free $0
  System::Store L
!macroend
