@echo off
rem Runs Balsa's command line or an example on Windows, and first builds the jar if it is missing. After a change, run mvn -DskipTests package.
rem BALSA_JAVA_OPTS is passed to java, and BALSA_SERVER_JAVA_OPTS for serve. JAVA_HOME selects the JDK.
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
set "balsa_root=%~dp0"
if "%~1"=="example" goto example

call :build server\target\balsa.jar server
if errorlevel 1 exit /b 1
"%balsa_java%" -Dsun.misc.unsafe.memory.access=allow %balsa_options% -jar "%balsa_root%server\target\balsa.jar" %*
exit /b %errorlevel%

:example
call :build examples\target\examples.jar examples
if errorlevel 1 exit /b 1
if "%~2"=="spring-boot" call :build examples\spring-boot\target\shop.jar examples/spring-boot
if "%~2"=="spring-cloud" for %%n in (gateway orders stock) do call :build examples\spring-cloud\%%n\target\%%n.jar examples/spring-cloud/%%n -Pspring-cloud-example
if errorlevel 1 exit /b 1
set "balsa_examples=%balsa_root%examples"
"%balsa_java%" %balsa_options% "-Dbalsa.example.shop=%balsa_examples%\spring-boot\target\shop.jar" "-Dbalsa.example.cloud=%balsa_examples%\spring-cloud" -jar "%balsa_examples%\target\examples.jar" %2
exit /b %errorlevel%

rem The arguments are the jar, its module, and an option of Maven.
:build
if exist "%balsa_root%%1" exit /b 0
echo balsa: building %1; the first time this takes minutes, and downloads what it needs 1>&2
call mvn -B -q -f "%balsa_root%pom.xml" -Pquick %3 -pl %2 -am -Dmaven.test.skip=true package 1>&2
exit /b %errorlevel%
