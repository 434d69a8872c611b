@echo off
rem Runs Balsa's command line on Windows. BALSA_JAVA_OPTS is passed to java, and BALSA_SERVER_JAVA_OPTS for serve. JAVA_HOME selects the JDK.
setlocal DisableDelayedExpansion
set "balsa_java=java"
if exist "%JAVA_HOME%\bin\java.exe" set "balsa_java=%JAVA_HOME%\bin\java.exe"
set balsa_options=-XX:TieredStopAtLevel=1 %BALSA_JAVA_OPTS%
rem These commands encrypt, decrypt or hash much data, which needs the optimizing compiler. java.sh explains the options.
set "balsa_bulk=-XX:CompileCommand=quiet -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.01"
set balsa_is_bulk=
for %%c in (backup snapshot data recover) do if "%~1"=="%%c" set balsa_is_bulk=true
for %%c in (map/list map/ls user/add user/create user/passwd kv/list kv/ls kv/export kv/import) do if "%~1/%~2"=="%%c" set balsa_is_bulk=true
if defined balsa_is_bulk set balsa_options=%balsa_bulk% %BALSA_JAVA_OPTS%
if "%~1"=="simulate" set balsa_options=%BALSA_JAVA_OPTS%
if "%~1"=="serve" set balsa_options=%BALSA_JAVA_OPTS% %BALSA_SERVER_JAVA_OPTS%
"%balsa_java%" -Dsun.misc.unsafe.memory.access=allow %balsa_options% -jar "%~dp0..\lib\balsa.jar" %*
exit /b %errorlevel%
