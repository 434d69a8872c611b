@echo off
rem Runs Balsa's command line on Windows. BALSA_JAVA_OPTS is passed to java, and BALSA_SERVER_JAVA_OPTS for serve. JAVA_HOME selects the JDK.
setlocal DisableDelayedExpansion
set "balsa_java=java"
if exist "%JAVA_HOME%\bin\java.exe" set "balsa_java=%JAVA_HOME%\bin\java.exe"
set balsa_options=-XX:TieredStopAtLevel=1 %BALSA_JAVA_OPTS%
if "%~1"=="simulate" set balsa_options=%BALSA_JAVA_OPTS%
if "%~1"=="serve" set balsa_options=%BALSA_JAVA_OPTS% %BALSA_SERVER_JAVA_OPTS%
"%balsa_java%" -Dsun.misc.unsafe.memory.access=allow %balsa_options% -jar "%~dp0..\lib\balsa.jar" %*
exit /b %errorlevel%
