# shellcheck shell=bash
# For scripts that check only some modules. The working directory must be the root of the repository.

# The modules of the root POM, in its order, without those of profiles.
# shellcheck disable=SC2034
all_modules=$(sed -n '1,/<\/modules>/s|.*<module>\(.*\)</module>|\1|p' pom.xml | paste -sd ' ' -)

# usage: mvn_for MODULE... -- ARGUMENT...
# Runs Maven with the checks and tests of these modules only. The profile `unselected` of the root POM skips those of the others.
mvn_for() (
    markers=()
    trap 'rm -f ${markers[@]+"${markers[@]}"}' EXIT
    while [[ $1 != -- ]]; do
        mkdir -p "$1/target"
        markers+=("$1/target/selected-$$")
        shift
    done
    shift
    touch "${markers[@]}"
    mvn "-Dbalsa.selection=selected-$$" "$@"
)
